import asyncio, random, time

async def serve(reader, writer):
    await reader.readuntil(b"\r\n\r\n")
    await asyncio.to_thread(time.sleep, 0.1)
    writer.write(f"HTTP/1.0 200 OK\r\n\r\n{time.gmtime().tm_year} {random.random()}{hash('a')}".encode())
    writer.close()

async def main():
    await (await asyncio.start_server(serve, port=80)).serve_forever()

asyncio.run(main())

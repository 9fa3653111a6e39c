import asyncio, os, time


async def save():
    file = open("/data/a.tmp", "wb", buffering=0)
    file.write(b"one")  # write
    await asyncio.to_thread(os.fsync, file.fileno())  # sync
    os.rename("/data/a.tmp", "/data/a")  # rename


async def main():
    await save()
    _, writer = await asyncio.open_connection("peer", 80)
    sending = asyncio.get_running_loop().sock_sendall(writer.get_extra_info("socket").dup(), b"GET / HTTP/1.0\r\n\r\n")
    await asyncio.wait_for(sending, 1)  # send


time.sleep(1)
asyncio.run(main())
time.sleep(100)  # wait

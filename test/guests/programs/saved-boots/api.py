"""A server that boots slowly. BOOT and SERVE are the code that a test adds to its boot and to each request."""
import _socket, os, time
import greeting

print("loading")
for _ in range(int(os.environ["CALLS"])):
    os.getppid()
time.sleep(0.02)
state = greeting.TEXT


def ask_store(unique=""):
    store = _socket.socket()
    store.connect((b"store", 80))
    store.send(f"GET /{unique} HTTP/1.0\r\n\r\n".encode())
    return store.recv(999).split()[-1].decode()


exec(os.environ.get("BOOT", ""))
listener = _socket.socket()
listener.bind(("0.0.0.0", 80))
listener.listen()
print("ready", state)
while True:
    client, _ = listener._accept()
    try:
        os.read(client, 999)
        exec(os.environ.get("SERVE", ""))
        body = str(state).encode()
        os.write(client, b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
    except ConnectionError:
        pass
    os.close(client)

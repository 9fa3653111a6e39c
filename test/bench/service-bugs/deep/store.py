"""A set of values with a log. BUG selects a mistake, and without it the store is correct."""
import os, socket, threading

BUG = os.environ.get("BUG")
lock, values, seats = threading.Lock(), [], {}


def sync_folder():
    folder = os.open("/data", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def write(path, mode, lines):
    with open(path, mode) as file:
        file.write("".join(f"{line}\n" for line in lines))
        file.flush()
        os.fsync(file.fileno())


def compact(syncs_folder=True):
    write("/data/log.new", "w", values)
    os.rename("/data/log.new", "/data/log")
    if syncs_folder:
        sync_folder()


def recover():
    with open("/data/log") as file:
        values.extend(line[:-1] for line in file if line.endswith("\n"))
    was_interrupted = os.path.exists("/data/recovering")
    write("/data/recovering", "w", [])
    if BUG == ("third-crash" if was_interrupted else "second-crash"):
        write("/data/log", "w", values)
    else:
        compact()
    os.unlink("/data/recovering")
    sync_folder()


def add(value):
    with lock:
        values.append(value)
        if len(values) % 40 == 0:
            compact(BUG != "folder-sync")
        else:
            write("/data/log", "a", [value])
    return "ok"


def book(seat):
    with lock:
        is_free = seat not in seats
        if BUG != "thread-race":
            seats[seat] = True
    os.write(1, b"booking\n")
    seats[seat] = True
    return f"{BOOT} {is_free}"


def serve(peer):
    with peer:
        try:
            _, name, argument = peer.recv(4096).split()[1].decode().split("/")
            body = {"add": add, "book": book, "list": lambda _: " ".join(values)}[name](argument)
            peer.sendall(f"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except (OSError, IndexError):
            if not healthy():
                os._exit(1)


def healthy():
    """After a failed write, the memory may have a value that the log lacks."""
    with lock, open("/data/log") as file:
        return file.read().split("\n") == [*values, ""]


BOOT = os.urandom(4).hex()
if os.path.exists("/data/log"):
    recover()
else:
    compact()
listener = socket.create_server(("0.0.0.0", 80))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()

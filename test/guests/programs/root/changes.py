"""changes.py create|change FOLDER COUNT: random changes to files that existed before the program started."""
import ctypes, errno, os, random, stat, sys

action, top, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
NAMES = "abc"
STEPS = 40
libc = ctypes.CDLL(None, use_errno=True)


def create(random, folder, depth):
    os.mkdir(folder)
    for name in NAMES:
        kind, path = random.random(), f"{folder}/{name}"
        if kind < 0.45 and depth < 2:
            create(random, path, depth + 1)
        elif kind < 0.75:
            with open(path, "w") as file:
                file.write(name * depth)
        elif kind < 0.85:
            os.symlink("/".join(random.choices(NAMES, k=random.randint(1, 2))), path)


def describe(status):
    is_folder = stat.S_ISDIR(status.st_mode)
    return oct(status.st_mode), None if is_folder else (status.st_size, status.st_nlink)


def tree(folder):
    entries = sorted(os.scandir(folder), key=lambda entry: entry.name)
    return [(one.name, tree(one.path) if one.is_dir(follow_symlinks=False) else describe(os.lstat(one))) for one in entries]


def use(path, flags, act):
    fd = os.open(path, flags, 0o644)
    try:
        return act(fd)
    finally:
        os.close(fd)


def exchange(a, b):
    if libc.renameat2(-100, a.encode(), -100, b.encode(), 2) < 0:
        raise OSError(ctypes.get_errno(), "")


def keeps_inode(a, b):
    before = os.lstat(a).st_ino
    os.rename(a, b)
    return None if not os.path.lexists(b) or os.path.lexists(a) else os.lstat(b).st_ino == before


CALLS = {
    "append": lambda a, b: use(a, os.O_WRONLY | os.O_APPEND | os.O_CREAT, lambda fd: os.write(fd, b"x")),
    "empty": lambda a, b: use(a, os.O_WRONLY | os.O_TRUNC, lambda fd: None),
    "read": lambda a, b: use(a, os.O_RDONLY, lambda fd: os.read(fd, 99)),
    "fchmod": lambda a, b: use(a, os.O_RDONLY, lambda fd: os.fchmod(fd, 0o750)),
    "truncate": lambda a, b: os.truncate(a, 1),
    "mkdir": lambda a, b: os.mkdir(a),
    "rmdir": lambda a, b: os.rmdir(a),
    "unlink": lambda a, b: os.unlink(a),
    "rename": os.rename,
    "move": keeps_inode,
    "exchange": exchange,
    "link": lambda a, b: os.link(a, b, follow_symlinks=False),
    "symlink": lambda a, b: os.symlink(b.replace("..", "."), a),
    "stat": lambda a, b: describe(os.stat(a)),
    "list": lambda a, b: sorted(os.listdir(a)),
    "relative": lambda a, b: use(a, os.O_RDONLY, lambda fd: describe(os.lstat(b, dir_fd=fd))),
}


def random_path(random):
    path = random.choice(NAMES)
    while random.random() < (0.6 if os.path.isdir(path) else 0.05):
        path += "/" + random.choice(NAMES)
    return path + random.choice([""] * 20 + ["/", "/.", "/../" + random.choice(NAMES)])


def change(random, number):
    for _ in range(STEPS):
        name, a, b = random.choice(list(CALLS) + ["rename"]), random_path(random), random_path(random)
        try:
            result = CALLS[name](a, b)
        except OSError as error:
            result = errno.errorcode[error.errno]
        print(number, name, a, b, "ok" if result is None else result)
    print(number, tree("."))


os.umask(0o022)
for number in range(count):
    # A link to `.` and a `..` lead one folder up.
    folder = f"{top}/{number}/inner"
    if action == "create":
        os.mkdir(f"{top}/{number}")
        create(random.Random(number), folder, 0)
    else:
        os.chdir(folder)
        change(random.Random(-number - 1), number)

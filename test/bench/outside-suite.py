"""Runs another project's tests on the real kernel and in Splitbrain, and counts those that pass in both.

  outside-suite.py native FOLDER    runs each line of FOLDER/commands in a shell, and keeps those that pass
  outside-suite.py inside FOLDER    runs the kept ones in Splitbrain, and prints those that do not pass

A test passes if it exits with 0 and prints no mark of being skipped. List only tests that stay on loopback, and run
the first step as an ordinary user.
"""
import json, os, re, select, signal, subprocess, sys, tempfile

PATIENCE_SECONDS = 60
SKIPPED = re.compile(r"^--- SKIP|# SKIP", re.M)
SOURCE = os.path.abspath(__file__)
CLI = os.path.join(os.path.dirname(SOURCE), "../../.dist/cli.js")


def outcome_of(command):
    with tempfile.TemporaryFile() as output:
        child = subprocess.Popen(command, shell=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                 start_new_session=True)
        pidfd = os.pidfd_open(child.pid)
        has_ended = select.select([pidfd], [], [], PATIENCE_SECONDS)[0]
        os.close(pidfd)
        os.killpg(child.pid, signal.SIGKILL)
        code = child.wait()
        output.seek(0)
        text = output.read().decode(errors="replace")
    kind = "hang" if not has_ended else "skip" if SKIPPED.search(text) else "fail" if code != 0 else "pass"
    return kind, "" if kind == "pass" else text[:600]


def lines_of(name):
    with open(name) as file:
        return file.read().splitlines()


def native():
    commands = lines_of("commands")
    kept = [command for command in commands if outcome_of(command)[0] == "pass"]
    with open("kept", "w") as file:
        file.write("\n".join(kept))
    print(len(kept), "of", len(commands), "pass on this kernel")


def drive(first):
    for command in lines_of("kept")[first:]:
        print("@@", json.dumps(outcome_of(command)), flush=True)


def inside():
    """A refused call ends a run, so the next run starts after that test."""
    commands, outcomes = lines_of("kept"), []
    with open(SOURCE) as source, open("driver.py", "w") as copy:
        copy.write(source.read())
    with open("test.mjs", "w") as file:
        file.write("export const check = () => true;\n")
    while len(outcomes) < len(commands):
        suite = {"command": [sys.executable, "driver.py", "drive", ".", str(len(outcomes))], "restart": "no"}
        workload = {"clients": 1, "until": "1s"}
        scenario = {"version": 1, "services": {"suite": suite}, "test": "./test.mjs", "duration": "3h"}
        with open("suite.yaml", "w") as file:
            json.dump({**scenario, "workload": workload}, file)
        flags = ["--no-trace", "--no-color", "--log-level", "info"]
        log = subprocess.run(["node", CLI, "run", "suite.yaml", *flags], capture_output=True, text=True).stderr
        outcomes += [json.loads(line) for line in re.findall(r"info: @@ (.*)", log)]
        if len(outcomes) < len(commands):
            outcomes.append(("abort", re.sub(r".*@@.*\n", "", log)[-600:]))
    for command, (kind, text) in zip(commands, outcomes):
        if kind != "pass":
            print(kind, command, " ".join(text.split()), sep="\t")
    print(sum(kind == "pass" for kind, _ in outcomes), "of", len(commands))


os.chdir(sys.argv[2])
{"native": native, "inside": inside, "drive": lambda: drive(int(sys.argv[3]))}[sys.argv[1]]()

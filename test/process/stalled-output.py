"""Runs a command whose output is full and is never read: stalled-output.py pipe|socket|terminal COMMAND...

A child keeps making the output blocking, as any process that shares it can. The child ends with the command.
"""

import os
import socket
import sys
import termios
import time

kind, *command = sys.argv[1:]
reader, writer = {"pipe": os.pipe, "terminal": os.openpty, "socket": lambda: [end.detach() for end in socket.socketpair()]}[kind]()
if kind == "terminal":
    termios.tcflow(writer, termios.TCOOFF)
os.set_blocking(writer, False)
try:
    while True:
        os.write(writer, b"x" * 4096)
except BlockingIOError:
    os.set_blocking(writer, True)
os.dup2(writer, 1)
os.dup2(writer, 2)

pid = os.getpid()
if os.fork() != 0:
    os.execvp(command[0], command)
while os.getppid() == pid:
    os.set_blocking(writer, True)
    time.sleep(0.002)

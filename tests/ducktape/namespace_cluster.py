"""A cluster for ducktape that has namespaces in place of machines, and nsenter in place of ssh.

Each node has its own address, host name, processes, /mnt and /tmp. So when a test kills processes by name or adds a
rule to iptables, only that node is affected.
"""
import logging
import os
import select
import shutil
import socket
import subprocess
import threading
from pathlib import Path

from ducktape.cluster.json import JsonCluster
from ducktape.cluster.linux_remoteaccount import LinuxRemoteAccount
from ducktape.cluster.remoteaccount import RemoteCommandError, SSHOutputIter

ADDRESSES = {f'node{number}': f'10.77.0.{number}' for number in range(10, 30)}
boot_lock = threading.Lock()


def boot(name, directory):
    """Creates the namespaces of a node, connects it to the bridge, and returns the ID of its first process."""
    for disk in ('mnt', 'tmp'):
        (directory / disk).mkdir(parents=True)
    init = f'''mount --bind {directory}/mnt /mnt; mount --bind {directory}/tmp /tmp; hostname {name}
               echo up; while :; do sleep 9999; done'''
    unshare = ['unshare', '--net', '--mount', '--uts', '--pid', '--fork', '--mount-proc']
    parent = subprocess.Popen([*unshare, 'bash', '-ec', init], stdout=subprocess.PIPE)
    assert parent.stdout.readline() == b'up\n'
    pid = subprocess.check_output(['pgrep', '-P', str(parent.pid)], text=True).strip()

    outside = f'link add {name} type veth peer name eth0 netns {pid}\nlink set {name} master hub up\n'
    inside = f'link set lo up\naddress add {ADDRESSES[name]}/24 dev eth0\nlink set eth0 up\n'
    subprocess.run(['ip', '-batch', '-'], input=outside, text=True, check=True)
    subprocess.run(['nsenter', '--target', pid, '--net', 'ip', '-batch', '-'], input=inside, text=True, check=True)
    return pid


def init_process_of(name):
    """A node boots at its first use. The ID is kept in a file, because ducktape has several processes."""
    file = Path('/opt/nodes', name, 'pid')
    with boot_lock:
        if not file.exists():
            file.write_text(boot(name, file.parent))
        return file.read_text()


class Command:
    """A command that runs on a node. Iterating over it yields the lines of its output."""

    def __init__(self, account, line, allow_fail, combine_stderr=False, timeout_sec=None):
        account._log(logging.DEBUG, f'Running: {line}')
        self.account, self.line, self.allow_fail, self.timeout_sec = account, line, allow_fail, timeout_sec
        # SSHOutputIter sets the timeout through this attribute.
        self.channel = self
        self.reversed_lines, self.partial_line = [], b''
        self.errors = open(os.memfd_create('errors'), 'w+b')

        nsenter = ['nsenter', '--target', init_process_of(account.hostname), '--net', '--mount', '--uts', '--pid']
        # Tests make a disk fail with chmod, which would have no effect on root.
        setpriv = ['setpriv', '--bounding-set=-dac_override', '--inh-caps=-all']
        # As an argument, the command would be found by tests that search the process list.
        self.process = subprocess.Popen(
            [*nsenter, *setpriv, 'bash', '-c', 'cd /tmp; eval "$COMMAND"; exit'],
            env={**os.environ, 'COMMAND': line, 'TMPDIR': '/tmp', 'HOME': '/tmp'}, bufsize=0,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT if combine_stderr else self.errors)

    def gettimeout(self):
        return self.timeout_sec

    def settimeout(self, timeout_sec):
        self.timeout_sec = timeout_sec

    def __iter__(self):
        while True:
            while self.reversed_lines:
                yield self.reversed_lines.pop() + b'\n'
            if self.timeout_sec is not None and not select.select([self.process.stdout], [], [], self.timeout_sec)[0]:
                raise socket.timeout()
            data = self.process.stdout.read(1 << 16)
            if not data:
                break
            self.partial_line, *self.reversed_lines = reversed((self.partial_line + data).split(b'\n'))

        if self.partial_line:
            yield self.partial_line
        if self.process.wait() and not self.allow_fail:
            self.errors.seek(0)
            raise RemoteCommandError(self.account, self.line, self.process.returncode, self.errors.read())


class Files:
    """The files of a node, with the methods of an SFTP client that ducktape uses."""

    def __init__(self, name):
        self.root = f'/proc/{init_process_of(name)}/root'

    def resolve(self, path):
        return self.root + os.path.join('/tmp', path)

    def get(self, remote, local):
        shutil.copy(self.resolve(remote), local)

    def put(self, local, remote):
        shutil.copy(local, self.resolve(remote))

    def open(self, path, mode='r'):
        return open(self.resolve(path), mode)

    def __getattr__(self, name):
        """stat, lstat, listdir and mkdir."""
        return lambda path, *args: getattr(os, name)(self.resolve(path), *args)


class Account(LinuxRemoteAccount):
    def ssh(self, cmd, allow_fail=False):
        command = Command(self, cmd, allow_fail)
        for line in command:
            self._log(logging.DEBUG, line.decode(errors='replace').rstrip())
        return command.process.returncode

    def ssh_output(self, cmd, allow_fail=False, combine_stderr=True, timeout_sec=None):
        return b''.join(Command(self, cmd, allow_fail, combine_stderr, timeout_sec))

    def ssh_capture(self, cmd, allow_fail=False, callback=None, combine_stderr=True, timeout_sec=None):
        command = Command(self, cmd, allow_fail, combine_stderr, timeout_sec)
        return SSHOutputIter(lambda: ((callback or str)(line.decode(errors='replace')) for line in command), command)

    @property
    def sftp_client(self):
        return Files(self.hostname)


class Cluster(JsonCluster):
    def __init__(self, *args, **kwargs):
        nodes = [{'externally_routable_ip': address, 'ssh_config': {'host': name, 'hostname': name}}
                 for name, address in ADDRESSES.items()]
        super().__init__({'nodes': nodes}, make_remote_account_func=Account)

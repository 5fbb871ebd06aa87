"""ducktape's command line, adapted to a single machine. No condition or assertion of a test is changed."""
import hashlib
import os
import pickle
import time
from pathlib import Path

import ducktape.utils.util


def scale_timeouts():
    """Applies --timeout-factor, and polls less often, because most polls start several processes."""
    original = ducktape.utils.util.wait_until
    factor = float(os.environ['TIMEOUT_FACTOR'])

    def wait_until(condition, timeout_sec, backoff_sec=0.1, *args, **kwargs):
        return original(condition, timeout_sec * factor, max(backoff_sec, 0.4), *args, **kwargs)

    ducktape.utils.util.wait_until = wait_until

    from kafkatest.services.trogdor.trogdor import TrogdorService
    TrogdorService.REQUEST_TIMEOUT *= factor


def replace_ssh_tunnel():
    """A producer sends its metrics to the driver through a reverse tunnel."""
    from kafkatest.services.monitor import http

    class Tunnel:
        def __init__(self, logger, node, remote_port, local_port):
            node.account.ssh(f'socat TCP-LISTEN:{remote_port},fork,reuseaddr TCP:driver:{local_port} >/dev/null 2>&1 &')

        def stop(self):
            """socat ends with its node."""

    http._ReverseForwarder = Tunnel


def cache_keytool():
    """Each start of a node with TLS calls keytool five times. For a day, the same input gets the same files."""
    from kafkatest.services.security.security_config import SslStores
    original = SslStores.runcmd

    def runcmd(self, line):
        files = [Path(word) for word in line.split() if word.startswith('/')]

        def read_files():
            return [file.read_bytes() if file.exists() else None for file in files]

        key = repr([time.strftime('%F'), [os.path.basename(word) for word in line.split()], read_files()])
        cached = Path('/opt/cache/keytool-' + hashlib.sha1(key.encode()).hexdigest())
        if not cached.exists():
            original(self, line)
            cached.write_bytes(pickle.dumps(read_files()))
        for file, content in zip(files, pickle.loads(cached.read_bytes())):
            if content is not None:
                file.write_bytes(content)

    SslStores.runcmd = runcmd


if __name__ == '__main__':
    # This comes first, because other modules import wait_until by name.
    scale_timeouts()
    replace_ssh_tunnel()
    cache_keytool()
    from ducktape.command_line.main import main
    main()

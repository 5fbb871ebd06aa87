"""Runs members of consumer groups with confluent-kafka (librdkafka): group_members.py BOOTSTRAP TOPIC.

It reads the same commands as ../jvm-tools/java/GroupMembers.java, without "stall", and prints the same events, without those about generations and commits.
"""

import sys
import threading
import time

from confluent_kafka import Consumer


class Member(threading.Thread):
    def __init__(self, bootstrap, topic, group, name, *settings):
        super().__init__()
        self.group, self.name, self.topic = group, name, topic
        self.is_leaving = False
        config = {"bootstrap.servers": bootstrap, "group.id": group, "client.id": name, "auto.offset.reset": "earliest"}
        self.consumer = Consumer({**config, **dict(setting.split("=", 1) for setting in settings)})

    def run(self):
        tell = {what: lambda _, partitions, what=what: self.tell_partitions(what, partitions) for what in ["assigned", "revoked", "lost"]}
        self.consumer.subscribe([self.topic], on_assign=tell["assigned"], on_revoke=tell["revoked"], on_lost=tell["lost"])
        while not self.is_leaving:
            for message in self.consumer.consume(100, 0.1):
                if message.error() is not None:
                    self.tell("failed", message.error())
                    continue
                self.tell("delivered", message.partition(), message.offset(), message.offset() + 1)
        self.consumer.close()
        self.tell("left")

    def tell_partitions(self, what, partitions):
        if partitions:
            self.tell(what, *[found.partition for found in partitions])

    def tell(self, what, *words):
        # One call, so that the lines of several threads don't mix.
        sys.stdout.write(" ".join(str(word) for word in [what, self.group, self.name, int(time.time() * 1000), *words]) + "\n")
        sys.stdout.flush()


members = {}
for line in sys.stdin:
    command, *words = line.split()
    if command == "join":
        members[words[1]] = Member(*sys.argv[1:3], *words)
        members[words[1]].start()
    else:
        members.pop(words[0]).is_leaving = True
for member in members.values():
    member.is_leaving = True

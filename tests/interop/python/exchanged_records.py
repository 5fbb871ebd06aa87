"""Writes records for other clients with confluent-kafka (librdkafka), or reads theirs: exchanged_records.py BOOTSTRAP TOPIC [COUNT].

Without COUNT, writes one record with each codec in a committed transaction, after another one in an aborted transaction. Otherwise, prints the first COUNT
committed records.
"""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition

bootstrap, topic, *count = sys.argv[1:]
sys.stdout.reconfigure(encoding="utf-8")


def write(codec):
    producer = Producer({"bootstrap.servers": bootstrap, "compression.type": codec, "transactional.id": f"python-{codec}"})
    producer.init_transactions(30)
    for value in ["aborted", codec + " é" * 100]:
        producer.begin_transaction()
        headers = [("twice", "1"), ("twice", "2"), ("none", None)]
        producer.produce(topic, value, "python", partition=0, timestamp=1_700_000_000_000, headers=headers)
        assert producer.flush(30) == 0
        if value == "aborted":
            producer.abort_transaction(30)
        else:
            producer.commit_transaction(30)


def describe(message):
    headers = [f"{name}={'null' if value is None else value.decode()}" for name, value in message.headers()]
    return "|".join([message.key().decode(), message.value().decode(), ",".join(headers), str(message.timestamp()[1])])


if count:
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "python", "isolation.level": "read_committed"})
    consumer.assign([TopicPartition(topic, 0, 0)])
    for message in consumer.consume(int(count[0]), 30):
        assert message.error() is None, message.error()
        print(describe(message))
    consumer.close()
else:
    for codec in ["none", "gzip", "snappy", "lz4", "zstd"]:
        write(codec)

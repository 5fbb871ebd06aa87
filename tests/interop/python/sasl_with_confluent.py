"""Logs in to a broker with confluent-kafka (librdkafka): sasl_with_confluent.py BOOTSTRAP MECHANISM USER PASSWORD.

Prints the number of brokers, or the error.
"""

import sys

from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient

bootstrap, mechanism, user, password = sys.argv[1:]
errors = []
client = AdminClient(
    {
        "bootstrap.servers": bootstrap,
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": mechanism,
        "sasl.username": user,
        "sasl.password": password,
        "error_cb": lambda error: errors.append(error.str()),
        "log_level": 0,
    }
)
for _ in range(20):
    try:
        print("brokers:", len(client.list_topics(timeout=0.5).brokers))
        break
    except KafkaException:
        client.poll(0)
        if errors:
            print(errors[0])
            break

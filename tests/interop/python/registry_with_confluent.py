"""Calls a schema registry with confluent-kafka's client: registry_with_confluent.py REGISTRY. Prints the result or the error of each call."""

import sys

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.schema_registry_client import Metadata, MetadataProperties, ServerConfig

client = SchemaRegistryClient({"url": sys.argv[1]})
contract = Metadata(tags=None, properties=MetadataProperties(properties={"owner": "us"}), sensitive=None)
number = Schema('"int"', "AVRO")
text = Schema('"string"', "AVRO")
message = Schema('syntax = "proto3"; message M { int32 a = 1; }', "PROTOBUF")
user = Schema(
    'syntax = "proto3"; import "m.proto"; message U { M m = 1; }',
    "PROTOBUF",
    [SchemaReference("m.proto", "m", 1)],
)


def registered(found):
    return [found.subject, found.version, found.schema_id, found.schema.schema_type, found.schema.schema_str]


calls = {
    "register": lambda: client.register_schema("a", number),
    "register protobuf": lambda: client.register_schema("m", message),
    "register with references": lambda: client.register_schema("u", user),
    "register with metadata": lambda: client.register_schema("c", Schema('"long"', "AVRO", [], contract)),
    "register in a context": lambda: client.register_schema(":.test:a", text),
    "register incompatible": lambda: client.register_schema("a", text),
    "register invalid": lambda: client.register_schema("a", Schema("{", "AVRO")),
    "get_schema": lambda: client.get_schema(1).schema_str,
    "get_schema unknown": lambda: client.get_schema(99),
    "get_schema_types": client.get_schema_types,
    "lookup_schema": lambda: registered(client.lookup_schema("a", number)),
    "lookup_schema in another context": lambda: registered(client.lookup_schema("a", text)),
    "lookup_schema unknown": lambda: client.lookup_schema("a", Schema('"double"', "AVRO")),
    "get_subjects": client.get_subjects,
    "get_subjects_by_schema_id": lambda: client.get_subjects_by_schema_id(1),
    "get_schema_versions": lambda: [[found.subject, found.version] for found in client.get_schema_versions(1)],
    "get_latest_version": lambda: registered(client.get_latest_version("a")),
    "get_latest_with_metadata": lambda: registered(client.get_latest_with_metadata("c", {"owner": "us"})),
    "get_version unknown": lambda: client.get_version("a", 9),
    "get_versions": lambda: client.get_versions("a"),
    "get_referenced_by": lambda: client.get_referenced_by("m", 1),
    "get_contexts": client.get_contexts,
    "test_compatibility": lambda: client.test_compatibility("a", text),
    "test_compatibility_all_versions": lambda: client.test_compatibility_all_versions("a", number),
    "set_compatibility": lambda: client.set_compatibility("a", "FULL"),
    "get_compatibility": lambda: [client.get_compatibility("a"), client.get_compatibility()],
    "set_config": lambda: client.set_config("c", ServerConfig(default_metadata=contract)),
    "get_config": lambda: client.get_config("a").to_dict(),
    "delete_config": lambda: client.delete_config("a").to_dict(),
    "get_global_mode": client.get_global_mode,
    "update_mode": lambda: client.update_mode("a", "READONLY"),
    "get_mode": lambda: client.get_mode("a"),
    "register read-only": lambda: client.register_schema("a", Schema('"long"', "AVRO")),
    "delete_mode": lambda: client.delete_mode("a"),
    "delete_version": lambda: client.delete_version("a", 1),
    "delete_subject referenced": lambda: client.delete_subject("m"),
    "delete_subject": lambda: client.delete_subject("u"),
    "delete_subject permanently": lambda: client.delete_subject("u", permanent=True),
}

for name, call in calls.items():
    try:
        print(f"{name}: {call()}")
    except SchemaRegistryError as error:
        print(f"{name}: {error.http_status_code} {error.error_code}")

"""Reads records of Connect's converters with confluent-kafka, and writes their values again: converters_with_confluent.py REGISTRY < RECORDS.

Each line of the input has a format, a topic and the bytes in hexadecimal. Each line of the output has the value as text, and the bytes that Python has written.
"""

import base64
import json
import struct
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient, topic_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

registry = SchemaRegistryClient({"url": sys.argv[1]})
NAMING = {"subject.name.strategy": topic_subject_name_strategy}
LATEST = {**NAMING, "auto.register.schemas": False, "use.latest.version": True}


def message_class(schema_id):
    """Builds the class of the first message from the descriptor that the registry has."""
    file = descriptor_pb2.FileDescriptorProto.FromString(base64.b64decode(registry.get_schema(schema_id, fmt="serialized").schema_str))
    file.name = f"{schema_id}.proto"
    pool = descriptor_pool.Default()
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(f"{file.package}.{file.message_type[0].name}"))


for line in sys.stdin:
    record = json.loads(line)
    data, context = bytes.fromhex(record["bytes"]), SerializationContext(record["topic"], MessageField.VALUE)
    schema_id = struct.unpack(">I", data[1:5])[0]
    if record["format"] == "Avro":
        value = AvroDeserializer(registry, conf=NAMING)(data, context)
        written = AvroSerializer(registry, registry.get_schema(schema_id), conf=NAMING)(value, context)
    elif record["format"] == "JsonSchema":
        schema = registry.get_schema(schema_id)
        value = JSONDeserializer(schema, schema_registry_client=registry, conf=NAMING)(data, context)
        written = JSONSerializer(schema, registry, conf=NAMING)(value, context)
    else:
        kind = message_class(schema_id)
        message = ProtobufDeserializer(kind, NAMING)(data, context)
        written = ProtobufSerializer(kind, registry, LATEST)(message, context)
        value = json_format.MessageToDict(message, preserving_proto_field_name=True)
    print(json.dumps({"after": {name: str(part) for name, part in value["after"].items()}, "bytes": written.hex()}))

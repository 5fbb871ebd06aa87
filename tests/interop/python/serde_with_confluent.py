"""Writes and reads the values of serde-cases.ts with confluent-kafka's serializers: serde_with_confluent.py REGISTRY < CASES.

Prints a line of JSON for each case: the bytes of each value, the headers, and whether the bytes from our serializers were read as the same values.
"""

import datetime
import decimal
import json
import os
import sys
import tempfile
import uuid

import grpc_tools
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
    prefix_schema_id_serializer,
    topic_subject_name_strategy,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from grpc_tools import protoc

EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.timezone.utc)
TAGS = {
    "$bytes": bytes.fromhex,
    "$long": int,
    "$float": float,
    "$decimal": decimal.Decimal,
    "$uuid": uuid.UUID,
    "$date": datetime.date.fromisoformat,
    "$datetime": lambda text: datetime.datetime.fromisoformat(text.replace("Z", "+00:00")),
    "$micros": lambda micros: EPOCH + datetime.timedelta(microseconds=micros),
    "$timeMillis": lambda ms: (datetime.datetime.min + datetime.timedelta(milliseconds=ms)).time(),
}


def untag(value, unwrap):
    """Returns the Python value; a branch of a union as a pair of its name and its value, or only the value if unwrap is set."""
    if isinstance(value, list):
        return [untag(item, unwrap) for item in value]
    if not isinstance(value, dict):
        return value
    [tag, *others] = list(value) or [None]
    if not others and tag in TAGS:
        return TAGS[tag](value[tag])
    if not others and tag == "$union":
        name, content = value[tag]
        return untag(content, unwrap) if unwrap else (name, untag(content, unwrap))
    return {name: untag(item, unwrap) for name, item in value.items()}


def messages(files, name):
    """Compiles .proto files, and returns the class of a message in the last one."""
    with tempfile.TemporaryDirectory() as directory:
        for path, text in files:
            with open(os.path.join(directory, path), "w") as file:
                file.write(text)
        output = os.path.join(directory, "descriptors")
        common = os.path.join(os.path.dirname(grpc_tools.__file__), "_proto")
        arguments = ["protoc", f"-I{directory}", f"-I{common}", "--include_imports", f"--descriptor_set_out={output}"]
        if protoc.main([*arguments, files[-1][0]]) != 0:
            raise ValueError(f"protoc rejects {files[-1][0]}")
        with open(output, "rb") as file:
            found = descriptor_pb2.FileDescriptorSet.FromString(file.read())
    pool = descriptor_pool.DescriptorPool()
    for file in found.file:
        without_json_names(file.message_type)
        pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(name))


def without_json_names(types):
    """protoc leaves out the names in generated code, unless the file sets them. No case does."""
    for message in types:
        for field in message.field:
            field.ClearField("json_name")
        without_json_names(message.nested_type)


def serde(case, registry):
    """Returns a serializer, a deserializer, and functions that convert a value for writing and for comparing."""
    conf = {
        "subject.name.strategy": topic_subject_name_strategy,
        "schema.id.serializer": header_schema_id_serializer if case.get("header") else prefix_schema_id_serializer,
    }
    references = [SchemaReference(**reference) for reference in case.get("references", [])]
    if case["type"] == "PROTOBUF":
        message = messages(case["files"], case["message"])
        serializer = ProtobufSerializer(message, registry, conf)
        deserializer = ProtobufDeserializer(message, {"subject.name.strategy": topic_subject_name_strategy}, registry)
        return serializer, deserializer, *[lambda value: json_format.ParseDict(value, message())] * 2
    schema = Schema(case["schema"], case["type"], references)
    if case["type"] == "AVRO":
        # Only the text may be that of a primitive type.
        serializer = AvroSerializer(registry, schema if references else case["schema"], conf=conf)
        deserializer = AvroDeserializer(registry)
        return serializer, deserializer, lambda value: untag(value, False), lambda value: untag(value, True)
    # Java writes JSON without spaces, and does not escape characters beyond ASCII.
    encode = lambda value: json.dumps(value, separators=(",", ":"), ensure_ascii=False)  # noqa: E731
    serializer = JSONSerializer(schema, registry, conf=conf, json_encode=encode)
    deserializer = JSONDeserializer(schema, schema_registry_client=registry)
    return serializer, deserializer, *[lambda value: value] * 2


registry = SchemaRegistryClient({"url": sys.argv[1]})
for case in json.load(sys.stdin):
    result = {"name": case["name"], "bytes": [], "headers": [], "read": []}
    try:
        serializer, deserializer, to_write, to_compare = serde(case, registry)
        for value, ours in zip(case["values"], case["ours"]):
            context = SerializationContext(case["name"], MessageField.VALUE, [])
            result["bytes"].append(serializer(to_write(value), context).hex())
            result["headers"].append([[key, header.hex()] for key, header in context.headers])
            ours_context = SerializationContext(
                case["name"], MessageField.VALUE, [(key, bytes.fromhex(header)) for key, header in ours["headers"]]
            )
            found = deserializer(bytes.fromhex(ours["bytes"]), ours_context)
            result["read"].append(True if found == to_compare(value) else repr(found))
    except Exception as error:  # The other cases go on.
        result["error"] = repr(error)
    print(json.dumps(result), flush=True)

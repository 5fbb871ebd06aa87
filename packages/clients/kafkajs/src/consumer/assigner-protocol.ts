/**
 * Encodes and decodes the subscriptions and assignments that group members exchange. Custom assigners use it.
 *
 * kafkajs always writes the fields of version 0, regardless of the `version` field. Assigners that were written for
 * kafkajs do the same.
 */
import { Buffer } from 'node:buffer';
import {
  decodeConsumerProtocolAssignment,
  decodeConsumerProtocolSubscription,
  encodeConsumerProtocolAssignment,
  encodeConsumerProtocolSubscription,
  newConsumerProtocolAssignment,
  newConsumerProtocolSubscription,
  Reader,
  Writer,
} from '@skarab/protocol';

/** The subscription that a member sends when it joins its group. */
export interface MemberMetadata {
  version: number;
  topics: string[];
  userData: Buffer;
}

/** Maps each topic name to its assigned partition numbers. */
export type Assignment = { [topic: string]: number[] };

/** Encodes and decodes the data that members of a group exchange. */
export interface ISerializer<Value> {
  /** Returns the bytes that the coordinator passes between the members. */
  encode(value: Value): Buffer;
  /** Reads what `encode` has written. It may return null for an empty buffer. */
  decode(buffer: Buffer): Value | null;
}

/** The partitions that the leader of a group assigns to one member. */
export interface MemberAssignment {
  version: number;
  assignment: Assignment;
  userData: Buffer;
}

type WithoutUserData<Data extends { userData: Buffer }> = Omit<Data, 'userData'> & { userData?: Buffer };

const FIELDS_VERSION = 0;

function bufferOf(writer: Writer): Buffer {
  return Buffer.from(writer.toBytes());
}

/** Encodes and decodes subscriptions and assignments, for custom assigners and for the results of `describeGroups`. */
export const AssignerProtocol = {
  MemberMetadata: {
    encode({ version, topics, userData = Buffer.alloc(0) }: WithoutUserData<MemberMetadata>): Buffer {
      const writer = new Writer();
      writer.int16(version);
      encodeConsumerProtocolSubscription(writer, newConsumerProtocolSubscription({ topics, userData }), FIELDS_VERSION);
      return bufferOf(writer);
    },
    decode(buffer: Buffer): MemberMetadata {
      const reader = new Reader(buffer);
      const version = reader.int16();
      const { topics, userData } = decodeConsumerProtocolSubscription(reader, FIELDS_VERSION);
      return { version, topics, userData: userData && Buffer.from(userData) } as MemberMetadata;
    },
  },
  MemberAssignment: {
    encode({ version, assignment, userData = Buffer.alloc(0) }: WithoutUserData<MemberAssignment>): Buffer {
      const writer = new Writer();
      writer.int16(version);
      const assignedPartitions = Object.entries(assignment).map(([topic, partitions]) => ({ topic, partitions }));
      encodeConsumerProtocolAssignment(
        writer,
        newConsumerProtocolAssignment({ assignedPartitions, userData }),
        FIELDS_VERSION,
      );
      return bufferOf(writer);
    },
    /** Returns null for a member without an assignment. */
    decode(buffer: Buffer): MemberAssignment | null {
      if (buffer.length === 0) return null;
      const reader = new Reader(buffer);
      const version = reader.int16();
      const { assignedPartitions, userData } = decodeConsumerProtocolAssignment(reader, FIELDS_VERSION);
      const assignment = Object.fromEntries(assignedPartitions.map(({ topic, partitions }) => [topic, partitions]));
      return { version, assignment, userData: userData && Buffer.from(userData) } as MemberAssignment;
    },
  },
};

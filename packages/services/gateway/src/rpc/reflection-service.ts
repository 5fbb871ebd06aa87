/**
 * Implements gRPC server reflection. It describes the services to tools such as grpcurl, so that these tools need no
 * .proto files.
 *
 * Source: https://github.com/grpc/grpc/blob/master/doc/server-reflection.md
 */
import { type DescFile, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { Code, type ServiceImpl } from '@connectrpc/connect';
import type {
  ServerReflection,
  ServerReflectionRequest,
  ServerReflectionResponseSchema,
} from './generated/grpc/reflection/v1/reflection_pb.ts';

type Response = NonNullable<MessageInitShape<typeof ServerReflectionResponseSchema>['messageResponse']>;

export function reflectionService(served: readonly DescFile[]): ServiceImpl<typeof ServerReflection> {
  const files = [...new Set(served.flatMap(withImports))];
  const respond = ({ messageRequest: { case: kind, value } }: ServerReflectionRequest): Response => {
    if (kind === 'listServices') {
      const service = served.flatMap(({ services }) => services.map(({ typeName: name }) => ({ name })));
      return { case: 'listServicesResponse', value: { service } };
    }
    if (kind === 'fileByFilename') return described(files.find(({ proto }) => proto.name === value));
    if (kind === 'fileContainingSymbol') return described(files.find((file) => defines(file, value)));
    return described(undefined);
  };
  return {
    async *serverReflectionInfo(requests) {
      for await (const originalRequest of requests)
        yield { validHost: originalRequest.host, originalRequest, messageResponse: respond(originalRequest) };
    },
  };
}

/** Returns the direct and indirect imports of a file, followed by the file itself. */
function withImports(file: DescFile): DescFile[] {
  return [...file.dependencies.flatMap(withImports), file];
}

/** Returns whether the file defines the symbol: a type, a service, or a member of either. */
function defines(file: DescFile, symbol: string): boolean {
  return [...nestedTypes(file), ...file.services].some(
    ({ typeName }) => symbol === typeName || symbol.startsWith(`${typeName}.`),
  );
}

function described(file: DescFile | undefined): Response {
  if (file === undefined)
    return { case: 'errorResponse', value: { errorCode: Code.NotFound, errorMessage: 'not found' } };
  const protos = withImports(file).map(({ proto }) => toBinary(FileDescriptorProtoSchema, proto));
  return { case: 'fileDescriptorResponse', value: { fileDescriptorProto: protos.reverse() } };
}

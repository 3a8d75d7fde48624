// Only a server's gRPC reflection loads this file.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";

/**
 * Takes the declarations of our options out of an encoded file descriptor. The reflection library
 * would serve them without the file that they extend, and tools would then refuse the whole file.
 */
export function withoutOptions(descriptor: Uint8Array): Uint8Array {
  const file = fromBinary(FileDescriptorProtoSchema, descriptor);
  file.extension = [];
  return toBinary(FileDescriptorProtoSchema, file);
}

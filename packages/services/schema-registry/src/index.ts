export { type SchemaRegistryOptions, SchemaRegistryServer } from './host/registry-server.ts';
export { parseRegistryProperties, type RegistryProperties } from './registry-properties.ts';

// Only the command line uses the following export.

/** @internal */
export { serviceCode } from './registry-properties.ts';

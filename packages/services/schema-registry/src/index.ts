export { type SchemaRegistryOptions, SchemaRegistryServer } from './host/registry-server.ts';
export { parseRegistryProperties, type RegistryProperties, registryVariables } from './registry-properties.ts';

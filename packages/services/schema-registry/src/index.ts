export { type SchemaRegistryOptions, SchemaRegistryServer } from './host/registry-server.ts';
/** @internal */
export {
  parseRegistryProperties,
  type RegistryProperties,
  registryVariables,
  serviceCode,
} from './registry-properties.ts';

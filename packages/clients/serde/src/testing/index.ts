export { RegistryStub, type StubResponse } from './registry-stub.ts';

export { CertificateAuthority, type Identity } from './certificates.ts';

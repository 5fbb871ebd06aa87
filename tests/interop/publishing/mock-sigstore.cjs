// Preloaded into `npm publish`, which cannot be configured with other addresses for Fulcio and Rekor. Sigstore's own
// mocks then issue the certificate and the log entry, and npm can reach nothing but them and loopback.
if (process.argv[2] === 'publish') {
  const load = require('node:module').createRequire(`${process.env.REHEARSAL_MODULES}/`);
  const { mockFulcio, mockRekor } = load('@sigstore/mock');
  load('nock').enableNetConnect('127.0.0.1');
  void Promise.all([mockFulcio(), mockRekor()]);
}

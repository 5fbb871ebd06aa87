import assert from 'node:assert/strict';
import { test } from 'node:test';
import { libraryManifest, programManifest } from './manifest.ts';

const common = { version: '1.0.0', engines: { node: '>=22.15' } };
const privateWorkspaces = { '@skarab/base': '1.0.0' };

test('the manifest of a program refers to the bundle and its external dependencies', () => {
  const manifest = { ...common, name: 'skarab', dependencies: privateWorkspaces, devDependencies: privateWorkspaces };
  assert.deepEqual(programManifest(manifest, { pino: '2.0.0' }), {
    ...common,
    name: 'skarab',
    bin: { skarab: './launch.mjs' },
    dependencies: { pino: '2.0.0' },
  });
});

test('the manifest of a library serves both kinds of modules, and keeps its peers', () => {
  const peerDependencies = { '@skarab/client': '1.0.0' };
  const manifest = {
    ...common,
    name: '@skarab/x',
    type: 'module',
    exports: { '.': './src/index.ts' },
    peerDependencies,
  };

  assert.deepEqual(libraryManifest(manifest, { ...peerDependencies, re2js: '2.0.0' }, true), {
    ...common,
    name: '@skarab/x',
    main: './index.js',
    types: './index.d.ts',
    exports: {
      '.': {
        module: { types: './index.d.mts', default: './module/index.mjs' },
        import: { types: './index.d.mts', default: './index.mjs' },
        require: { types: './index.d.ts', default: './index.js' },
      },
      './package.json': './package.json',
    },
    dependencies: { re2js: '2.0.0' },
    peerDependencies,
  });
});

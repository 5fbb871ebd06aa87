/**
 * JVM Kafka in an image of the same kind as ours: the same base layers, then a JRE and Kafka's jars. It starts as
 * apache/kafka does, with KafkaDockerWrapper, the flags of Kafka's script, and archives of class data from a first run.
 *
 * The JRE is made by the jlink of $JAVA_HOME, and has only the modules that Kafka needs. It is therefore smaller than
 * that of apache/kafka.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, globSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Entry } from '../../../../tools/release/archive.ts';
import { runtimeLayer, shellLayer, USER_ID } from '../../../../tools/release/image/base-layers.ts';
import type { Architecture, DebianPackage } from '../../../../tools/release/image/debian.ts';
import type { Image, Layer, OciLayout } from '../../../../tools/release/image/oci-layout.ts';
import { Podman } from '../../../harness/containers/podman.ts';
import type { KafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { STARTED } from '../harness.ts';

export const JVM_IMAGE = 'localhost/kafka-jvm:bench';
const MODULES = 'java.se,jdk.crypto.ec,jdk.management,jdk.net,jdk.security.auth,jdk.security.jgss,jdk.unsupported';

interface JvmImageInputs {
  readonly jvm: KafkaJvm;
  readonly architecture: Architecture;
  readonly packages: readonly DebianPackage[];
  readonly layout: OciLayout;
  readonly addLayer: (entries: readonly Entry[]) => Promise<Layer>;
  readonly scratch: string;
  /** The options of `podman run` that configure a node. */
  readonly nodeOptions: readonly string[];
}

function filesBelow(directory: string, home: string): Entry[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.isFile())
    .map((name) => ({ path: `${home}/${name}`, mode: 0o755, file: join(directory, name) }));
}

function jre({ jvm, scratch }: JvmImageInputs): Entry[] {
  const directory = join(scratch, 'jre');
  const options = ['--add-modules', MODULES, '--no-header-files', '--no-man-pages', '--output', directory];
  execFileSync(jvm.java.replace(/java$/, 'jlink'), options);
  execFileSync(join(directory, 'bin/java'), ['-Xshare:dump']);
  // Debian's Java needs the machine's zlib.
  const zlib = globSync('/usr/lib/*-linux-gnu/libz.so.1').map((file) => ({ path: file.slice(1), mode: 0o644, file }));
  return [...filesBelow(directory, 'opt/java'), ...zlib];
}

function kafka({ jvm }: JvmImageInputs): Entry[] {
  const jars = jvm.classpath
    .split(':')
    .map((file) => ({ path: `opt/kafka/libs/${basename(file)}`, mode: 0o644, file }));
  const script = `#!/bin/bash
set -e
java=(/opt/java/bin/java -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
  -Dlog4j2.configurationFile=/opt/kafka/log4j2.properties -cp ${jars.map(({ path }) => `/${path}`).join(':')})
archive="-Xshare:on -XX:SharedArchiveFile=/opt/kafka"
[ ! -d /archives ] || archive=-XX:ArchiveClassesAtExit=/archives
"$\{java[@]}" -Xmx256M $archive/storage.jsa kafka.docker.KafkaDockerWrapper setup -D /etc/kafka/docker -M /mnt/shared/config -F /tmp
exec "$\{java[@]}" -Xms1G -Xmx1G $archive/kafka.jsa kafka.Kafka /tmp/server.properties
`;
  return [
    ...jars,
    { path: 'opt/kafka/log4j2.properties', mode: 0o644, file: join(jvm.home, 'conf/server-log4j2.properties') },
    { path: 'etc/kafka/docker/run', mode: 0o755, content: script },
  ];
}

export async function jvmImage(parts: JvmImageInputs): Promise<Image> {
  const { architecture, packages, layout, addLayer, scratch } = parts;
  const layers = await Promise.all(
    [runtimeLayer(packages), shellLayer(packages), jre(parts), kafka(parts)].map(addLayer),
  );
  const config = { User: String(USER_ID), Env: ['PATH=/usr/bin'], Cmd: ['/etc/kafka/docker/run'] };
  const [first, archives] = [join(scratch, 'first.tar'), join(scratch, 'archives')];
  await layout.writeArchive(first, JVM_IMAGE, layout.addImage({ architecture, layers, config }));
  mkdirSync(archives);
  chmodSync(archives, 0o777);
  await using podman = await Podman.start([first]);
  const id = await podman.run('run', '--detach', '--volume', `${archives}:/archives`, ...parts.nodeOptions, JVM_IMAGE);
  await podman.untilLogged(id, STARTED);
  await podman.stop(id);
  return { architecture, layers: [...layers, await addLayer(filesBelow(archives, 'opt/kafka'))], config };
}

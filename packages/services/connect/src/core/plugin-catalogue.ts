/** The catalogue of the worker's plugins. It finds a plugin by any name that a configuration may use for it. */
import { ConfigError } from '@skarab/base';
import type { Plugin, PluginSetting } from '@skarab/connector';

/** The plugin types, with the names and in the order that the REST API uses. */
export const PLUGIN_TYPES = ['sink', 'source', 'transformation', 'predicate', 'converter', 'header_converter'] as const;
export type PluginType = (typeof PLUGIN_TYPES)[number];
export const CONNECTOR_TYPES: readonly PluginType[] = ['sink', 'source'];

export type SettingDescription = Omit<PluginSetting, 'read'>;

/** A plugin's metadata, without its code. It is plain data, so it can be sent to another thread. */
export interface PluginDescription {
  readonly className: string;
  readonly aliases: readonly string[];
  readonly version: string;
  readonly types: readonly PluginType[];
  readonly settings: Readonly<Record<string, SettingDescription>>;
  /** The URL of the module, for a plugin from `plugin.path`. */
  readonly module: string | undefined;
}

export interface CatalogueEntry extends PluginDescription {
  /** The plugin's code, or undefined in a thread that has not loaded it. */
  readonly plugin: Plugin | undefined;
}

const SUFFIX = /(?<=.)(Connector|HeaderConverter|Converter|Transformation|Predicate)$/;

/** Whether a full or short class name refers to the file source or file sink connector. */
export const isFileConnector = (name: string): boolean =>
  /^(org\.apache\.kafka\.connect\.file\.)?FileStream(Source|Sink)(Connector)?$/.test(name.trim());

export function describePlugin(plugin: Plugin, packageVersion: string, module?: string): PluginDescription {
  const { className, aliases = [], version = packageVersion } = plugin;
  const settings = Object.entries(plugin.settings).map(([name, { read: _, ...described }]) => [name, described]);
  return { className, aliases, version, types: typesOf(plugin), settings: Object.fromEntries(settings), module };
}

function typesOf(plugin: Plugin): PluginType[] {
  if (plugin.kind !== 'converter') return [plugin.kind];
  const types: PluginType[] = plugin.create === undefined ? [] : ['converter'];
  return plugin.createForHeaders === undefined ? types : [...types, 'header_converter'];
}

export class PluginCatalogue {
  readonly entries: readonly CatalogueEntry[];

  /** A later entry replaces an earlier one with the same class name. */
  constructor(entries: readonly CatalogueEntry[]) {
    const distinct = new Map(entries.map((entry) => [entry.className, entry]));
    this.entries = [...distinct.values()].sort((a, b) => (a.className < b.className ? -1 : 1));
  }

  ofTypes(types: readonly PluginType[]): CatalogueEntry[] {
    return this.entries.filter((entry) => entry.types.some((type) => types.includes(type)));
  }

  /** Finds a plugin by class name or alias, or else by an unambiguous short name such as `FileStreamSource`. */
  find(given: string | undefined, types: readonly PluginType[]): CatalogueEntry | undefined {
    const name = given?.trim() ?? '';
    const candidates = this.ofTypes(types);
    const exact = candidates.find(({ className, aliases }) => className === name || aliases.includes(name));
    if (exact !== undefined) return exact;
    const short = candidates.filter(({ className, aliases }) =>
      [className, ...aliases].some((full) => {
        const simple = full.slice(full.lastIndexOf('.') + 1);
        return simple === name || simple.replace(SUFFIX, '') === name;
      }),
    );
    return short.length === 1 ? short[0] : undefined;
  }

  /**
   * Like `find`, but throws if there is no match. `setting` is the setting that the error names.
   *
   * @throws ConfigError, which lists the available plugins.
   */
  require(setting: string, name: string, types: readonly PluginType[]): CatalogueEntry {
    const entry = this.find(name, types);
    if (entry !== undefined) return entry;
    const available = this.ofTypes(types).map(({ className }) => className);
    if (!types.includes('source'))
      throw new ConfigError(setting, name, `Class ${name} could not be found. Available are: ${available.join(', ')}`);
    const text = isFileConnector(name)
      ? `The file connectors are switched off. To use ${name}, start the worker with file.connectors.directory=DIRECTORY, or skarab dev with --connect-files DIRECTORY.`
      : `Failed to find any class that implements Connector and which name matches ${name}, available connectors are: ${available.join(', ')}`;
    throw new ConfigError(setting, name, text, text);
  }
}

/**
 * Returns a plugin's code.
 *
 * @throws ConfigError if it cannot be loaded in this thread.
 */
export function requirePluginCode<Kind extends Plugin>({ plugin, className }: CatalogueEntry): Kind {
  if (plugin !== undefined) return plugin as Kind;
  const text = `${className} was passed as an option of the worker, and so it cannot work with plugins from plugin.path`;
  throw new ConfigError('plugin.path', null, text, text);
}

/** Whether a version equals the required one, or lies in a required Maven version range such as `[1.2,2.0)`. */
export function hasVersion(version: string, requirement: string): boolean {
  const compare = (other: string): number => version.localeCompare(other.trim(), 'en', { numeric: true });
  const ranges = [...requirement.matchAll(/([[(])([^,\])]*)(?:,([^\])]*))?([\])])/g)];
  if (ranges.length === 0) return requirement === 'latest' || compare(requirement) === 0;
  return ranges.some(([, open, low = '', high = low, close]) => {
    const isAbove = low.trim() === '' || compare(low) >= (open === '[' ? 0 : 1);
    return isAbove && (high.trim() === '' || compare(high) <= (close === ']' ? 0 : -1));
  });
}

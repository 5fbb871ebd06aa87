import { directorySink } from './directory-sink.ts';
import { feedSource } from './feed-source.ts';
import { hashField } from './hash-field.ts';

export const plugins = [feedSource, directorySink, hashField];

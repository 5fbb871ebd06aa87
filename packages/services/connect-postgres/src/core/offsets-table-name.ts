/** The table in which the sink stores its offsets. The source never captures it, because that would be a loop. */
export const OFFSETS_TABLE = 'skarab_sink_offsets';

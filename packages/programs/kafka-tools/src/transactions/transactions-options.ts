/** The options of `kafka-transactions.sh`. */
import type { ToolContext } from '../kafka-tool.ts';

export type TransactionsContext = ToolContext;

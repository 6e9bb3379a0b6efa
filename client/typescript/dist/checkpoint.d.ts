/** Returns a checkpoint as JSON, or throws. */
export declare function encodeCheckpoint(value: unknown): string;
/** Resolves to whether the run may go on. */
export declare function sendCheckpoint(progressUrl: string, body: string): Promise<boolean>;

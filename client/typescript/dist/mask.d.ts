/** Replaces the secrets with ***. Cut a text only after this. */
export declare function mask(text: string): string;
export declare const inspected: (value: unknown) => string;
export declare function loadInspect(): Promise<void>;
/** Returns the exception, or a masked copy if it shows a secret, also in a property or a cause. */
export declare function withoutSecrets(error: unknown): unknown;

/**
 * Whether all of the program's own source is readable, and takes only other names than serve from the package.
 * It rejects if a file is not found.
 */
export declare function isPlain(main: string): Promise<boolean>;

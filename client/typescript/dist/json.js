"use strict";
// Encodes the JSON of bodies and of results. A value that JSON cannot hold in full is refused.
Object.defineProperty(exports, "__esModule", { value: true });
exports.typeOf = void 0;
exports.toJson = toJson;
/** Unlike instanceof, it also knows the values of another realm. */
const typeOf = (value) => Object.prototype.toString.call(value).slice(8, -1);
exports.typeOf = typeOf;
const refuse = (what) => {
    throw new TypeError(`JSON has no ${what}`);
};
/** Returns the value as JSON, or throws a TypeError. In a body, a typed array is an object by its indexes, as handlers expect it. */
function toJson(value, use) {
    function replace(key, part) {
        if (typeof part === "number" && !Number.isFinite(part))
            refuse(`number ${part}`);
        if (part === null && this[key] !== null && (0, exports.typeOf)(this[key]) === "Date")
            refuse("Invalid Date");
        if ((typeof part === "function" || typeof part === "symbol") && Array.isArray(this))
            refuse(`value of the type ${(0, exports.typeOf)(part)}`);
        if (typeof part !== "object" || part === null || Array.isArray(part))
            return part;
        return use === "body" && ArrayBuffer.isView(part) && (0, exports.typeOf)(part) !== "DataView" ? part : convert(part);
    }
    return JSON.stringify(value, replace) ?? refuse(`value of the type ${(0, exports.typeOf)(value)}`);
}
/** Converts or refuses the objects that JSON.stringify would silently turn into {}. */
function convert(value) {
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null)
        return value;
    const type = (0, exports.typeOf)(value);
    if (type === "Map")
        return ofMap(value);
    if (type === "Set" || type.endsWith("Array"))
        return [...value];
    if (type === "Number" && !Number.isFinite(Number(value)))
        refuse(`number ${Number(value)}`);
    if (type === "Number" || type === "String" || type === "Boolean")
        return value;
    if (type === "Promise")
        refuse("value of the type Promise; an await may be missing");
    if (type === "Error")
        refuse("value of the type Error");
    if (Object.keys(value).length === 0 && (type !== "Object" || hasPrivateFields(prototype))) {
        refuse(`value of the type ${type === "Object" ? value.constructor.name : type}`);
    }
    return value;
}
function hasPrivateFields(prototype) {
    if (prototype === null || Object.getPrototypeOf(prototype) === null)
        return false;
    const hasGetter = Object.values(Object.getOwnPropertyDescriptors(prototype)).some((property) => property.get);
    return hasGetter || String(prototype.constructor).includes("this.#") || hasPrivateFields(Object.getPrototypeOf(prototype));
}
function ofMap(map) {
    const entries = [...map].map(([key, value]) => {
        const name = (0, exports.typeOf)(key) === "Date" ? key.toISOString() : key;
        if (typeof name === "symbol" || String(name).startsWith("[object ") && typeof name === "object")
            refuse(`key of the type ${(0, exports.typeOf)(key)}`);
        return [String(name), value];
    });
    const converted = Object.fromEntries(entries);
    return Object.keys(converted).length === entries.length ? converted : refuse("place for two keys of a Map that are equal as strings");
}

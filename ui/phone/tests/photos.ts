// Photos with location data, for tests.

import { crc32 } from "node:zlib";

/** Appears in the GPS directory and nowhere else. */
export const PLACE = "GPS-PLACE-MARK";
export const LATITUDE = Buffer.from([0, 0, 0, 48, 0, 0, 0, 1, 0, 0, 0, 51, 0, 0, 0, 1, 0, 0, 0, 29, 0, 0, 0, 1]);

/** A TIFF structure with orientation 6 (rotate right), a latitude and an area name. */
export function exif(isLittle = false): Buffer {
  const bytes = Buffer.alloc(68);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const entry = (at: number, tag: number, type: number, count: number, value: number): void => {
    view.setUint16(at, tag, isLittle);
    view.setUint16(at + 2, type, isLittle);
    view.setUint32(at + 4, count, isLittle);
    if (type === 3) view.setUint16(at + 8, value, isLittle);
    else view.setUint32(at + 8, value, isLittle);
  };
  bytes.write(isLittle ? "II*\0" : "MM\0*", "latin1");
  view.setUint32(4, 8, isLittle);
  view.setUint16(8, 2, isLittle);
  entry(10, 0x0112, 3, 1, 6);
  entry(22, 0x8825, 4, 1, 38);
  view.setUint16(38, 2, isLittle);
  entry(40, 2, 5, 3, 68);
  entry(52, 0x1c, 7, PLACE.length, 92);
  return Buffer.concat([bytes, LATITUDE, Buffer.from(PLACE)]);
}

export function segment(marker: number, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : part)));
  return Buffer.concat([Buffer.from([0xff, marker, (body.length + 2) >> 8, (body.length + 2) & 0xff]), body]);
}

/** `jpeg` with more segments after its start. */
export function withSegments(jpeg: Buffer, ...segments: Buffer[]): Buffer {
  return Buffer.concat([jpeg.subarray(0, 2), ...segments, jpeg.subarray(2)]);
}

/** The start of a JPEG of this size; it has no pixels. */
export function jpegHeader(width: number, height: number): Buffer {
  const frame = Buffer.from([8, height >> 8, height & 0xff, width >> 8, width & 0xff, 0]);
  return Buffer.concat([Buffer.from([0xff, 0xd8]), segment(0xc0, frame)]);
}

/** `png` with one more chunk after its header. */
export function withPngChunk(png: Buffer, kind: string, data: Buffer): Buffer {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(kind), data, Buffer.alloc(4)]);
  chunk.writeUInt32BE(data.length);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  return Buffer.concat([png.subarray(0, 33), chunk, png.subarray(33)]);
}

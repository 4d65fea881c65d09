exports.PrismaPg = require("@prisma/adapter-pg").PrismaPg;
exports.PrismaClient = require("./generated").PrismaClient;

package com.shop;

public record OrderPlaced(String order, int step) {}

package com.shop;

public record OrderPaid(String order, int step) {}
